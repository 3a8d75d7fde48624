// Loaded with the first upload or download.
export { downloadFile, downloadPreview, uploadFile } from "@parley/client/files";
