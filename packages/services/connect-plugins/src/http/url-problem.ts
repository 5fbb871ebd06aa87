/** The `check` of a setting that holds the URL of an HTTP server. */
export const urlProblem = (url: string): string | undefined =>
  /^https?:\/\//i.test(url) && URL.canParse(url) ? undefined : 'must be an http or https URL';
