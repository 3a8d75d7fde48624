import { LIMITS } from "@parley/client/browser";
import { useChat } from "../../../ui/chat-context.ts";
import { fileSize } from "../../../ui/format.ts";
import { useLoaded } from "../../../ui/hooks.ts";
import { t } from "./texts.ts";

const NEARLY_FULL = 0.8;

/** Servers tell only admins about everyone's files. The console always shows those. */
export function FileUsage() {
  const { client } = useChat();
  const { value } = useLoaded(() => client.call("getAccount"));
  const { fileBytes = 0, allFileBytes = 0, allFileBytesMax = 0 } = value ?? {};
  const max = value?.fileBytesMax ?? LIMITS.fileBytesPerAccountMax;
  const own = { size: fileSize(fileBytes), most: fileSize(max) };
  const all = { size: fileSize(allFileBytes), most: fileSize(allFileBytesMax) };
  return (
    <>
      {fileBytes > max / 2 && (
        <p>
          <span className="meter">
            <span style={{ width: `${(100 * fileBytes) / max}%` }} />
          </span>
          {t("settings.files", own)} {fileBytes > NEARLY_FULL * max && t("settings.freeSpace")}
        </p>
      )}
      {allFileBytes > NEARLY_FULL * allFileBytesMax && (
        <p className="notice">{t("settings.allFiles", all)}</p>
      )}
    </>
  );
}
