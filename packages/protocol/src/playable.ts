// Files that browsers play or show, and that can run nothing in the page's origin.

const TYPES = new Map([
  ["mp4", "video/mp4"],
  ["m4v", "video/mp4"],
  // The same container, and only Safari knows video/quicktime.
  ["mov", "video/mp4"],
  ["webm", "video/webm"],
  ["mkv", "video/x-matroska"],
  ["mp3", "audio/mpeg"],
  ["m4a", "audio/mp4"],
  ["aac", "audio/aac"],
  ["wav", "audio/wav"],
  ["flac", "audio/flac"],
  ["ogg", "audio/ogg"],
  ["opus", "audio/ogg"],
  ["pdf", "application/pdf"],
]);

export function playableTypeOf(name: string): string | undefined {
  return TYPES.get(/\.(\w+)$/.exec(name)?.[1]?.toLowerCase() ?? "");
}
