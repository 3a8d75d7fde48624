import type { ComponentProps, PropsWithChildren, ReactNode } from "react";
import { t } from "../text/texts.ts";
import { ProblemHelp } from "./help.tsx";
import { Icon, type IconName } from "./icon.tsx";

type ButtonProps = ComponentProps<"button"> & {
  readonly label: ReactNode;
  readonly icon?: IconName;
};

export function Button({ label, icon, ...rest }: ButtonProps) {
  return (
    <button type="button" {...rest}>
      {icon && <Icon name={icon} />}
      {label}
    </button>
  );
}

export const QuietButton = (props: ButtonProps) => <Button className="quiet" {...props} />;
export const PrimaryButton = (props: ButtonProps) => <Button className="primary" {...props} />;

interface AlertProps extends PropsWithChildren {
  /** Nothing is shown while this is empty. */
  readonly text: string;
  readonly as?: "p" | "small";
  readonly onDismiss?: () => void;
}

export function Alert({ text, as: Tag = "p", onDismiss, children }: AlertProps) {
  if (text === "") return null;
  return (
    <Tag className="problem" role="alert">
      {text}
      <ProblemHelp text={text} /> {children}{" "}
      {onDismiss && <QuietButton label={t("app.ok")} onClick={onDismiss} />}
    </Tag>
  );
}

export function Status({ text, className = "notice" }: { text: string; className?: string }) {
  if (text === "") return null;
  return (
    <p className={className} role="status">
      {text}
    </p>
  );
}

interface EmptyStateProps extends PropsWithChildren {
  readonly icon: IconName;
  readonly text: string;
}

/** In the place of a list that has nothing. `children` say or offer what to do. */
export function EmptyState({ icon, text, children }: EmptyStateProps) {
  return (
    <div className="empty-state">
      <Icon name={icon} />
      <p>{text}</p>
      {children}
    </div>
  );
}

/** How the last action in a dialog or panel went. */
export function Outcome({ status, problem }: { status: string; problem: string }) {
  return (
    <div className="outcome">
      <p role="status">{status}</p>
      <Alert text={problem} />
    </div>
  );
}
