import { isUnlimitedQuota, LIMITS } from "@parley/client/browser";
import { useChat } from "../../../ui/chat-context.ts";
import { fileSize } from "../../../ui/format.ts";
import { useLoaded } from "../../../ui/hooks.ts";
import { t } from "./texts.ts";

const NEARLY_FULL = 0.8;

/** Servers tell only admins about everyone's files. */
export function FileUsage() {
  const { client } = useChat();
  const { value } = useLoaded(() => client.call("getAccount"));
  const { fileBytes = 0, allFileBytes = 0, allFileBytesMax = 0 } = value ?? {};
  const usage = (key: "settings.files" | "settings.allFiles", bytes: number, max: number) => {
    const unlimited =
      key === "settings.files" ? "settings.filesNoLimit" : "settings.allFilesNoLimit";
    if (isUnlimitedQuota(max)) return <p>{t(unlimited, { size: fileSize(bytes) })}</p>;
    return (
      <p>
        <span className="meter">
          <span style={{ width: `${(100 * bytes) / max}%` }} />
        </span>
        {t(key, { size: fileSize(bytes), most: fileSize(max) })}{" "}
        {key === "settings.files" && bytes > NEARLY_FULL * max && t("settings.freeSpace")}
      </p>
    );
  };
  return (
    <>
      {fileBytes > 0 &&
        usage("settings.files", fileBytes, value?.fileBytesMax ?? LIMITS.fileBytesPerAccountMax)}
      {allFileBytesMax > 0 && usage("settings.allFiles", allFileBytes, allFileBytesMax)}
    </>
  );
}
