// Takes any picture that the browser can draw, also an SVG, and fits it into a small square PNG.

import { ParleyError } from "@parley/client/browser";
import { Field } from "../../../ui/form.tsx";
import type { Run } from "../../../ui/hooks.ts";
import { t } from "./texts.ts";

const SIDE_PIXELS = 120;
const FILE_BYTES_MAX = 20 * 1024 * 1024;

interface LogoFieldProps {
  readonly label: string;
  readonly run: Run;
  readonly onLogo: (logo: Uint8Array) => unknown;
}

export function LogoField({ label, run, onLogo }: LogoFieldProps) {
  const choose = (file?: File) => file && run(async () => onLogo(await logoOf(file)));
  return (
    <Field
      label={label}
      type="file"
      accept="image/*"
      onChange={({ target }) => choose(target.files?.[0])}
    />
  );
}

export async function logoOf(file: File): Promise<Uint8Array> {
  const image = new Image();
  try {
    if (file.size <= FILE_BYTES_MAX) image.src = URL.createObjectURL(file);
    await image.decode();
    const canvas = Object.assign(document.createElement("canvas"), {
      width: SIDE_PIXELS,
      height: SIDE_PIXELS,
    });
    const scale = SIDE_PIXELS / Math.max(image.width, image.height);
    const [width, height] = [image.width * scale, image.height * scale];
    const context = Object.assign(canvas.getContext("2d") as CanvasRenderingContext2D, {
      imageSmoothingQuality: "high",
    });
    context.drawImage(image, (SIDE_PIXELS - width) / 2, (SIDE_PIXELS - height) / 2, width, height);
    const png = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve));
    return new Uint8Array(await (png as Blob).arrayBuffer());
  } catch {
    throw new ParleyError("INVALID_ARGUMENT", t("setup.badLogo"));
  } finally {
    URL.revokeObjectURL(image.src);
  }
}
