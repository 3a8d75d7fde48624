// A line plot as SVG: x is logarithmic, y is linear from zero.
import { whole } from "./stats.ts";

export interface Plot {
  /** Says what y is. */
  readonly title: string;
  readonly xLabel: string;
  /** Ascending. The first and the last are the ends of the axis. */
  readonly xTicks: readonly number[];
  /** Lines are cut off above it. By default all fit. */
  readonly yMax?: number;
  readonly lines: readonly Line[];
}

export interface Line {
  readonly name: string;
  readonly points: readonly { readonly x: number; readonly y: number }[];
}

const [WIDTH, HEIGHT] = [860, 400];
const [LEFT, RIGHT, TOP, BOTTOM] = [70, 580, 55, 340];
/** From Okabe and Ito's palette, which colour-blind readers can tell apart. */
const COLOURS = ["#0072b2", "#56b4e9", "#d55e00", "#009e73", "#cc79a7"];

/** The background is white, so the plot is readable on dark pages too. */
export function svgOf({ title, xLabel, xTicks, yMax, lines }: Plot): string {
  const yTicks = ticksUpTo(
    yMax ?? Math.max(1, ...lines.flatMap(({ points }) => points.map(({ y }) => y))),
  );
  const [xFirst = 1, xLast = 1, yLast = 1] = [xTicks[0], xTicks.at(-1), yTicks.at(-1)];
  const span = Math.log(xLast / xFirst) || 1;
  const across = (x: number): number =>
    Math.round(LEFT + ((RIGHT - LEFT) * Math.log(x / xFirst)) / span);
  const down = (y: number): number => Math.round(BOTTOM - ((BOTTOM - TOP) * y) / yLast);
  const draw = ({ name, points }: Line, at: number): string[] => {
    const colour = COLOURS[at % COLOURS.length];
    const path = points.map(({ x, y }) => `${across(x)},${down(y)}`).join(" ");
    return [
      `<g stroke="${colour}" fill="${colour}" stroke-width="2.5" clip-path="url(#frame)">`,
      `<polyline points="${path}" fill="none"/>`,
      ...points.map(({ x, y }) => `<circle cx="${across(x)}" cy="${down(y)}" r="2.5"/>`),
      `<path d="M${RIGHT + 20} ${TOP + 10 + 24 * at}h18"/></g>`,
      label(RIGHT + 45, TOP + 14 + 24 * at, "start", name),
    ];
  };
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${HEIGHT}" font-family="sans-serif" font-size="13">`,
    `<title>${title}</title><rect width="100%" height="100%" fill="#fff"/>`,
    `<clipPath id="frame"><rect y="${TOP - 4}" width="${WIDTH}" height="${HEIGHT}"/></clipPath>`,
    `<text x="${LEFT}" y="30" font-size="16" font-weight="bold">${title}</text>`,
    ...yTicks.map((y) => `<path d="M${LEFT} ${down(y)}H${RIGHT}" stroke="#ddd"/>`),
    ...yTicks.map((y) => label(LEFT - 10, down(y) + 4, "end", whole(y))),
    ...xTicks.map((x) => label(across(x), BOTTOM + 22, "middle", whole(x))),
    label((LEFT + RIGHT) / 2, BOTTOM + 46, "middle", xLabel),
    ...lines.flatMap(draw),
    "</svg>\n",
  ].join("\n");
}

function label(x: number, y: number, anchor: string, text: string): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}">${text}</text>`;
}

/** From zero, in at most eight round steps. */
function ticksUpTo(highest: number): number[] {
  const unit = 10 ** Math.floor(Math.log10(highest / 8));
  const step = unit * ([1, 2, 5].find((factor) => 8 * factor * unit >= highest) ?? 10);
  return Array.from({ length: Math.ceil(highest / step) + 1 }, (_, at) => at * step);
}
