// Attachments are transferred in parts, so a transfer resumes on another node after a failover.

export type { RoomFile } from "@parley/protocol";
export { withoutCameraData } from "@parley/protocol/picture-metadata";
export { playableTypeOf } from "@parley/protocol/playable";
export { downloadRange } from "./files/parts.ts";
export {
  contentOf,
  downloadStream,
  type FileSource,
  type StreamOptions,
  uploadStream,
  wholeBytesMaxOf,
} from "./files/streams.ts";
export {
  downloadFile,
  downloadPreview,
  type FileProgress,
  type FileToUpload,
  type TransferOptions,
  uploadFile,
} from "./files/whole.ts";
