// Loaded with the first download.
export { downloadFile, downloadPreview } from "@parley/client/files";
