/** One result of `skarab doctor`. */
export interface Finding {
  /** What was examined, in one or two words. */
  readonly subject: string;
  readonly status: 'ok' | 'warning' | 'failed';
  /** What was found. */
  readonly text: string;
  /** What to do about it. */
  readonly advice?: string;
}

export const ok = (subject: string, text: string): Finding => ({ subject, status: 'ok', text });

export const warning = (subject: string, text: string, advice: string): Finding => ({
  subject,
  status: 'warning',
  text,
  advice,
});

export const failed = (subject: string, text: string, advice: string): Finding => ({
  subject,
  status: 'failed',
  text,
  advice,
});
