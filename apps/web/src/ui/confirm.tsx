import { useEffect, useState } from "react";
import { t } from "../text/texts.ts";
import { Modal } from "./modal.tsx";
import { Button } from "./parts.tsx";

export interface Question {
  readonly title: string;
  readonly text?: string;
  /** The verb on the red button. */
  readonly action: string;
}

type Asked = Question & { readonly resolve: (isConfirmed: boolean) => void };

let show: (asked: Asked) => void;

/** Asks before something is destroyed, on top of any open dialog. */
export function confirm(question: Question): Promise<boolean> {
  return new Promise((resolve) => show({ ...question, resolve }));
}

/** The shell mounts this once. */
export function Confirmations() {
  const [asked, setAsked] = useState<Asked>();
  useEffect(() => {
    show = setAsked;
  }, []);
  if (asked === undefined) return null;
  const answer = (isConfirmed: boolean) => () => {
    setAsked(undefined);
    asked.resolve(isConfirmed);
  };
  return (
    <Modal title={asked.title} role="alertdialog" className="confirm" onClose={answer(false)}>
      {asked.text && <p>{asked.text}</p>}
      <footer className="row-buttons">
        <Button label={t("app.cancel")} onClick={answer(false)} data-first-focus />
        <Button label={asked.action} className="primary danger" onClick={answer(true)} />
      </footer>
    </Modal>
  );
}
