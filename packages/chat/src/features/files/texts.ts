// What the features of this subject say to people, by id.
import { declareTexts } from "@parley/protocol";

export const { english, texts } = declareTexts({
  pictureFormat: "A picture must be a PNG, JPEG or WebP file.",
  fileTwice: "The same file is attached twice.",
  fileUnfinished: "An attached file didn't finish uploading.",
  uploadExpired: "The upload expired. Upload the file again.",
});
