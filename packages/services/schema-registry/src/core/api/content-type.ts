/** Chooses the content type of a response from the request's `Accept` header. */
const CONTENT_TYPES = [
  'application/vnd.schemaregistry.v1+json',
  'application/vnd.schemaregistry+json',
  'application/json',
] as const;
export type ContentType = (typeof CONTENT_TYPES)[number];

export const [DEFAULT_CONTENT_TYPE] = CONTENT_TYPES;

/** Returns the content type for the response, or undefined if the client accepts none of the supported types. */
export function acceptedType(accept: string | undefined): ContentType | undefined {
  if (!accept) return DEFAULT_CONTENT_TYPE;
  let best: ContentType | undefined;
  let bestWeight = 0;
  for (const choice of accept.toLowerCase().split(',')) {
    const [range = '', ...params] = choice.split(';').map((part) => part.trim());
    const type = /^(\*|application)\/\*$|^\*$/.test(range)
      ? DEFAULT_CONTENT_TYPE
      : CONTENT_TYPES.find((known) => known === range);
    const weight = Number(params.find((param) => param.startsWith('q='))?.slice(2) ?? 1);
    if (type === undefined || !(weight > bestWeight)) continue;
    best = type;
    bestWeight = weight;
  }
  return best;
}
