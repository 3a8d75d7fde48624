// Asks for a time: one of a few usual ones, or any date and time.
import { fixedWhenOf, localStamp, type When } from "@parley/client/browser";
import { useState } from "react";
import { serverNowMs, useChat } from "../../../ui/chat-context.ts";
import { Field, Form } from "../../../ui/form.tsx";
import { HOUR_MS } from "../../../ui/format.ts";
import { useAction } from "../../../ui/hooks.ts";
import { type Closable, Modal } from "../../../ui/modal.tsx";
import { Alert, PrimaryButton, Status } from "../../../ui/parts.tsx";
import { dueName, fullMoment, nextWeek } from "./moments.ts";
import { t } from "./texts.ts";

/** By what one would type. */
const usualAt = (nowMs: number): readonly [string, string][] => [
  ["20m", t("later.inMinutes")],
  ["1h", t("later.inHour")],
  ["3h", t("later.inHours")],
  ["tomorrow", t("later.tomorrow")],
  [nextWeek(nowMs), t("later.nextWeek")],
];

export const flawTexts = (): Readonly<Record<Exclude<When["kind"], "at">, string>> => ({
  unknown: t("later.noTime"),
  invalid: t("later.noTime"),
  skipped: t("later.skipped"),
  past: t("later.past"),
  far: t("later.badTime"),
});

interface WhenPickerProps extends Closable {
  /** The verb on the button. */
  readonly action: string;
  /** What the field starts with, if that is still to come. */
  readonly dueAtMs?: number;
  /** What a typed time may mean. The field is preset only if there is exactly one. */
  readonly readings?: readonly number[] | undefined;
  /** The dialog closes when this resolves, and otherwise shows why not. */
  readonly onPick: (dueAtMs: number) => Promise<unknown>;
}

export function WhenDialog({ title, ...picker }: WhenPickerProps & { readonly title: string }) {
  return (
    <Modal title={title} className="when" onClose={picker.onClose}>
      <WhenPicker {...picker} />
    </Modal>
  );
}

export function WhenPicker(props: WhenPickerProps) {
  const { action, dueAtMs = 0, readings = [], onPick, onClose } = props;
  const chat = useChat();
  const nowMs = serverNowMs(chat);
  const firstMs = readings[0] ?? (dueAtMs > nowMs ? dueAtMs : nowMs + HOUR_MS);
  const [typed, setTyped] = useState(() =>
    props.readings && readings.length !== 1 ? "" : localStamp(firstMs),
  );
  const [flaw, setFlaw] = useState("");
  const { run, isBusy, problem } = useAction();
  const pick = (text: string) => {
    // The dialog may have been open for a while.
    const when = fixedWhenOf(text, serverNowMs(chat));
    setFlaw(when.kind === "at" ? "" : flawTexts()[when.kind]);
    if (when.kind === "at" && !isBusy) void run(() => onPick(when.atMs).then(onClose));
  };
  const custom = fixedWhenOf(typed, nowMs);
  const understood = readings.map((ms) => [new Date(ms).toISOString(), fullMoment(ms)] as const);
  return (
    <>
      {readings.length > 1 && <p>{t("later.which")}</p>}
      <div className="usual-times">
        {(readings.length > 0 ? understood : usualAt(nowMs)).map(([text, label], at) => {
          const when = fixedWhenOf(text, nowMs);
          const focus = at === 0 ? { "data-first-focus": true } : {};
          return (
            <button key={text} type="button" className="pick" onClick={() => pick(text)} {...focus}>
              <span className="spacer">{label}</span>
              {readings.length === 0 && when.kind === "at" && (
                <small>{dueName(when.atMs, nowMs)}</small>
              )}
            </button>
          );
        })}
      </div>
      <Form onSubmit={() => pick(typed)}>
        <Field
          label={t("later.custom")}
          type="datetime-local"
          value={typed}
          onChange={({ target }) => {
            setTyped(target.value);
            setFlaw("");
          }}
        />
        <PrimaryButton type="submit" label={action} aria-busy={isBusy} />
      </Form>
      <Status text={custom.kind === "at" && custom.isRepeated ? t("later.repeated") : ""} />
      <Alert text={flaw || problem} />
    </>
  );
}
