// A coloured sign for the kind of a file. It goes by the name, which proves nothing.
import { Icon } from "./icon.tsx";

export const PAGE = "M6 3h8l5 5v13H6zM14 3v5h5";

/** Each kind's extensions, and its outline. */
const KINDS = {
  pdf: ["pdf", `${PAGE}M9 18c2-2 3-5 3-7 0 3 2 5 4.5 5.5-2.5 0-5 .5-7.5 1.5z`],
  document: ["docx?|odt|rtf|pages|epub", `${PAGE}M9.5 13h6M9.5 17h6`],
  sheet: ["xlsx?|ods|[ct]sv|numbers", "M4 5h16v14H4zM4 10h16M4 14.5h16M10 5v14"],
  slides: ["pptx?|odp|key", "M3 4h18M5 4v11h14V4M12 15v3M8.5 21l3.5-3 3.5 3"],
  picture: [
    "png|jpe?g|gif|webp|avif|hei[cf]|svg|bmp|tiff?",
    "M4 5h16v14H4zM4 16l5-5 5 5 2-2 4 4M15.5 9v.2",
  ],
  video: ["mp4|m4v|mov|webm|mkv|avi", "M3 6h13v12H3zM16 10.5l5-3v9l-5-3"],
  audio: ["mp3|m4a|wav|ogg|opus|flac|aac", "M4 10v4M8 7v10M12 4v16M16 8v8M20 11v2"],
  archive: ["zip|tar|t?gz|bz2|xz|zst|7z|rar", "M3.5 4h17v4h-17zM5 8v12h14V8M10 12h4"],
  code: [
    "[jt]sx?|py|r[bs]|go|java|c|cpp|h|sh|sql|json|ya?ml|toml|xml|html|css|diff|patch",
    "M8.5 7l-5 5 5 5M15.5 7l5 5-5 5",
  ],
  text: ["txt|log|md", "M5 6h14M5 10h10M5 14h14M5 18h7"],
} as const;

export function kindOf(name: string) {
  const [kind = "file", [, outline = PAGE] = []] =
    Object.entries(KINDS).find(([, [ends]]) => new RegExp(`\\.(${ends})$`, "i").test(name)) ?? [];
  return { kind, outline };
}

export function FileIcon({ name }: { readonly name: string }) {
  const { kind, outline } = kindOf(name);
  return (
    <span className="file-icon" data-kind={kind}>
      <Icon name={{ name: kind, outline }} />
    </span>
  );
}
