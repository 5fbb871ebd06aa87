import { useEffect, useState } from 'preact/hooks';

const SHOWN_MS = 6000;

let show: (text: string) => void = () => {};

/** Shows a notification with the result of an action for a few seconds. */
export const notify = (text: string): void => show(text);

export function Toast() {
  const [message, setMessage] = useState<{ readonly text: string }>();
  show = (text) => setMessage({ text });
  useEffect(() => {
    const timer = setTimeout(() => setMessage(undefined), SHOWN_MS);
    return () => clearTimeout(timer);
  }, [message]);
  return (
    <div class="toast" role="status">
      {message && <p>{message.text}</p>}
    </div>
  );
}
