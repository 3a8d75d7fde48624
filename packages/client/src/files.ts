// Attachments are transferred in parts, so a transfer resumes on another node after a failover.
export { withoutCameraData } from "@parley/protocol/picture-metadata";
export {
  contentOf,
  downloadRange,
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
