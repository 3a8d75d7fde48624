// A room's topic: one line in the header, which opens to show all of it.
import { plainName } from "../../ui/format.ts";
import { IconButton } from "../../ui/icon.tsx";
import { InlineMarkdown } from "../../ui/markdown/markdown.tsx";
import { useMenu } from "../../ui/menu.tsx";
import { Popover } from "../../ui/popover.tsx";
import { t } from "./texts.ts";

export function Topic({ topic }: { readonly topic: string }) {
  const { button, popup } = useMenu();
  const text = (
    <bdi>
      <InlineMarkdown text={plainName(topic)} />
    </bdi>
  );
  return (
    <div className="topic-line">
      <p className="topic">{text}</p>
      <IconButton
        icon="chevronDown"
        label={t("room.readTopic")}
        {...button}
        aria-haspopup="dialog"
      />
      {popup && (
        <Popover label={t("room.about")} className="whole-topic" {...popup}>
          {text}
        </Popover>
      )}
    </div>
  );
}
