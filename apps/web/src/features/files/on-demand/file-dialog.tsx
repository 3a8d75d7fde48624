// Plays or shows one file. What is neither video, audio nor PDF is shown as text.
import type { Attachment } from "@parley/client/browser";
import { downloadRange, playableTypeOf } from "@parley/client/files";
import { type FC, useRef, useState } from "react";
import { useChat } from "../../../ui/chat-context.ts";
import { fileSize, plainName } from "../../../ui/format.ts";
import { type Run, useAction, useLoaded } from "../../../ui/hooks.ts";
import { type Closable, Modal } from "../../../ui/modal.tsx";
import { Alert } from "../../../ui/parts.tsx";
import { linkTo } from "./link.ts";
import { rowsOf, Sheet } from "./sheet.tsx";
import { t } from "./texts.ts";
import "./opened.css";

/** More would take the browser seconds to lay out. */
const TEXT_BYTES_MAX = 1024 * 1024;
/** Errors in a row at one position of a recording. */
const RELOADS_MAX = 2;

type FileProps = { readonly file: Attachment };

export function FileDialog({
  file,
  Save,
  onClose,
}: Closable & FileProps & { readonly Save: FC<FileProps & { run: Run }> }) {
  const { run, problem } = useAction();
  const type = playableTypeOf(file.name);
  const View = type === undefined ? Text : type === "application/pdf" ? Pdf : Player;
  return (
    <Modal title={plainName(file.name)} onClose={onClose} className="viewer">
      <div className="opened">
        <View file={file} />
      </div>
      <footer>
        <Alert text={problem} />
        <Save file={file} run={run} />
      </footer>
    </Modal>
  );
}

/** A player or a frame can't say why it fails, so one byte is tried first. */
function useLink(file: Attachment) {
  const { client } = useChat();
  return useLoaded(() => downloadRange(client, file.fileId, 0, 1).then(() => linkTo(client, file)));
}

/** If its node dies or its link expires, it goes on with a new link at the same place. */
function Player({ file }: FileProps) {
  const { client } = useChat();
  const { value: src, problem, reload } = useLink(file);
  const [isUnplayable, setUnplayable] = useState(false);
  const place = useRef({ seconds: 0, reloads: 0 });
  const resume = ({ currentTime }: HTMLMediaElement) => {
    const seconds = currentTime || place.current.seconds;
    const reloads = seconds === place.current.seconds ? place.current.reloads + 1 : 1;
    place.current = { seconds, reloads };
    if (reloads > RELOADS_MAX) setUnplayable(true);
    else void reload();
  };
  if (problem) return <Alert text={problem} />;
  if (isUnplayable) return <p>{t("files.cannotOpen")}</p>;
  const Media = playableTypeOf(file.name)?.startsWith("audio") ? "audio" : "video";
  return (
    <Media
      src={src}
      controls
      autoPlay
      playsInline
      onError={({ currentTarget }) => resume(currentTarget)}
      // Browsers would keep asking a dead node for half a minute.
      onStalled={({ currentTarget }) =>
        src?.startsWith(client.state.address) || resume(currentTarget)
      }
      onLoadedMetadata={({ currentTarget }) => {
        currentTarget.currentTime = place.current.seconds;
      }}
    />
  );
}

function Pdf({ file }: FileProps) {
  const { value: src, problem } = useLink(file);
  if (!navigator.pdfViewerEnabled) return <p>{t("files.cannotOpen")}</p>;
  if (src === undefined) return <Alert text={problem} />;
  // In a frame, iOS shows only the first page.
  if (!CSS.supports("-webkit-touch-callout", "none"))
    return <iframe src={src} title={plainName(file.name)} />;
  return (
    <a href={src} target="_blank" rel="noreferrer">
      {t("files.openInTab")}
    </a>
  );
}

/** Windows writes many logs in UTF-16, and Excel's CSV in a code page. The end may be cut off. */
function textOf(bytes: Uint8Array): string {
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : "utf-8";
  const text = new TextDecoder(encoding).decode(bytes, { stream: true });
  const isCodePage = text.includes("\ufffd") && !/[^\p{ASCII}\ufffd]/u.test(text);
  return isCodePage ? new TextDecoder("windows-1252").decode(bytes) : text;
}

function Text({ file: { fileId, name, size } }: FileProps) {
  const { client } = useChat();
  const { value, problem } = useLoaded(async () => {
    const bytes = await downloadRange(client, fileId, 0, Math.min(size, TEXT_BYTES_MAX));
    const text = textOf(bytes);
    const isSheet = /\.[ct]sv$/i.test(name);
    return { text, rows: isSheet ? rowsOf(text, size > TEXT_BYTES_MAX) : undefined };
  });
  const { text, rows } = value ?? {};
  if (text === undefined) return problem ? <Alert text={problem} /> : <p>{t("app.loading")}</p>;
  if (text.includes("\0")) return <p>{t("files.cannotOpen")}</p>;
  if (rows) return <Sheet rows={rows} isCut={size > TEXT_BYTES_MAX} />;
  return (
    <>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: keyboards must reach what scrolls */}
      <pre dir="auto" tabIndex={0}>
        {text}
      </pre>
      {size > TEXT_BYTES_MAX && (
        <small>{t("files.partly", { size: fileSize(TEXT_BYTES_MAX) })}</small>
      )}
    </>
  );
}
