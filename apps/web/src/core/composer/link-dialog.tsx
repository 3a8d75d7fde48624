import { type SyntheticEvent, useState } from "react";
import { Field, Form, type Submit } from "../../ui/form.tsx";
import type { Closable } from "../../ui/modal.tsx";
import { Alert, Button, PrimaryButton, QuietButton } from "../../ui/parts.tsx";
import { Popover } from "../../ui/popover.tsx";
import type { Editor } from "./editor/editor.ts";
import { type Link, selectedLink, setLink, toLinkUrl } from "./editor/links.ts";
import { t } from "./texts.ts";

/** React would pass it on to the composer's form, which sends. */
const keepInside = (event: SyntheticEvent) => event.stopPropagation();

export function LinkDialog({ editor, onClose }: Closable & { readonly editor: Editor }) {
  const [link] = useState(() => selectedLink(editor.view.state));
  const [problem, setProblem] = useState("");
  const finish = (next: Link) => {
    onClose();
    editor.change((state) => setLink(state, next));
  };
  const save: Submit = (value) => {
    const url = toLinkUrl(value("url"));
    if (url === undefined) setProblem(t("format.linkInvalid"));
    else finish({ url, text: value("text").trim() ? value("text") : value("url").trim() });
  };
  return (
    <Popover
      label={t("format.link")}
      anchor={editor.view.dom}
      side="top"
      align="start"
      onClose={onClose}
    >
      <div onSubmit={keepInside}>
        <Form className="link-form" onSubmit={save}>
          <Field
            name="text"
            label={t("format.linkText")}
            dir="auto"
            defaultValue={link.text}
            data-first-focus={link.text === "" || undefined}
          />
          <Field
            name="url"
            label={t("format.linkAddress")}
            dir="ltr"
            inputMode="url"
            autoCapitalize="none"
            defaultValue={link.url}
            data-first-focus
          />
          <Alert text={problem} />
          <div className="row-buttons">
            {link.url !== "" && (
              <QuietButton
                label={t("format.linkRemove")}
                onClick={() => finish({ text: link.text, url: "" })}
              />
            )}
            <Button label={t("app.cancel")} onClick={onClose} />
            <PrimaryButton type="submit" label={t("composer.save")} />
          </div>
        </Form>
      </div>
    </Popover>
  );
}
