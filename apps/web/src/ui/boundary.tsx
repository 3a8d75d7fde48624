// Confines a rendering error to one part of the page. React logs it.
import { Component, type PropsWithChildren, type ReactNode } from "react";
import { t } from "../text/texts.ts";
import { useStore } from "./hooks.ts";
import { type Closable, Modal } from "./modal.tsx";
import { PrimaryButton } from "./parts.tsx";
import { needsReload } from "./retry-import.ts";

interface BoundaryProps {
  readonly children: ReactNode;
  /** The fallback. `again` retries the children. */
  readonly instead?: (again: () => void) => ReactNode;
}

interface BoundaryState {
  readonly hasFailed: boolean;
}

/** A new `key` resets it. */
export class Boundary extends Component<BoundaryProps, BoundaryState> {
  override state: BoundaryState = { hasFailed: false };

  static getDerivedStateFromError(): BoundaryState {
    return { hasFailed: true };
  }

  readonly #again = () => this.setState({ hasFailed: false });

  override render(): ReactNode {
    const { children, instead = (again) => <WentWrong onAgain={again} /> } = this.props;
    return this.state.hasFailed ? instead(this.#again) : children;
  }
}

/** `children` are further ways out. */
export function WentWrong({ onAgain, children }: PropsWithChildren<{ onAgain: () => void }>) {
  return (
    <div className="went-wrong" role="alert">
      <p>{t("wrong.part")}</p>
      <PrimaryButton label={t("app.tryAgain")} onClick={onAgain} /> {children}
    </div>
  );
}

/** Replaces a broken dialog with one that can be closed. */
export function DialogBoundary({ onClose, children }: PropsWithChildren<Closable>) {
  return (
    <Boundary
      instead={(again) => (
        <Modal title={t("wrong.title")} onClose={onClose}>
          <WentWrong onAgain={again} />
        </Modal>
      )}
    >
      {children}
    </Boundary>
  );
}

function ReloadBanner() {
  if (!useStore(needsReload)) return null;
  return (
    <p className="notice reload" role="alert">
      {t("wrong.notLoaded")}{" "}
      <PrimaryButton label={t("wrong.reload")} onClick={() => location.reload()} />
    </p>
  );
}

export function PageBoundary({ children }: PropsWithChildren) {
  return (
    <Boundary
      instead={() => (
        <main className="sign-in">
          <div role="alert">
            <h1>{t("wrong.title")}</h1>
            <PrimaryButton label={t("wrong.reload")} onClick={() => location.reload()} />
          </div>
        </main>
      )}
    >
      <ReloadBanner />
      {children}
    </Boundary>
  );
}
