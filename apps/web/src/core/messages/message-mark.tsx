import { Icon, type IconName } from "../../ui/icon.tsx";

interface MessageMarkProps {
  readonly icon: IconName;
  readonly label: string;
  readonly className: string;
}

/** A word with an icon, after a message's text. */
export function MessageMark({ icon, label, className }: MessageMarkProps) {
  return (
    <small className={`message-mark ${className}`}>
      <Icon name={icon} />
      {label}
    </small>
  );
}
