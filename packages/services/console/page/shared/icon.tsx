const CIRCLE = 'M8 1.75a6.25 6.25 0 1 0 0 12.5 6.25 6.25 0 0 0 0-12.5z';
const PATHS = {
  overview: 'M1.5 8.5h3l2-5.5 3 10 2-4.5h3',
  topics: 'M2 3.5h12M2 8h12M2 12.5h7',
  groups:
    'M6 2.5a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5zM1.5 13.5c0-5 9-5 9 0M11 2.7c2.5.8 2.5 3.8 0 4.6M12.5 10c1.3.6 2 1.8 2 3.5',
  brokers: 'M2 2.5h12v4.5H2zM2 9h12v4.5H2zM4.5 4.75h.5M4.5 11.25h.5',
  schemas: 'M6 2C3 2 5.5 8 2 8c3.5 0 1 6 4 6M10 2c3 0 .5 6 4 6-3.5 0-1 6-4 6',
  connectors: 'M5.5 1.5v3M10.5 1.5v3M3.5 4.5h9V7a4.5 4.5 0 0 1-9 0zM8 11.5v3',
  rebalance: 'M2 5h11.5L11 2.5M14 11H2.5L5 13.5',
  security: 'M8 1.5l5.5 2V8c0 3-2.5 5.5-5.5 6.5C5 13.5 2.5 11 2.5 8V3.5z',
  good: `${CIRCLE}M5.3 8.2l1.9 1.9 3.5-4`,
  critical: `${CIRCLE}M5.8 5.8l4.4 4.4M10.2 5.8l-4.4 4.4`,
  warning: 'M8 2l6.5 11.5h-13zM8 6.5v3M8 11.5v.1',
  notice: `${CIRCLE}M8 7.5V11M8 5v.1`,
  unknown: `${CIRCLE}M5.5 8h5`,
  pending: 'M8 1.75A6.25 6.25 0 1 1 1.75 8',
  close: 'M4 4l8 8M12 4l-8 8',
};

export type IconName = keyof typeof PATHS;

/** A decorative icon. Screen readers skip it, so the text next to it must carry the same information. */
export const Icon = ({ name }: { readonly name: IconName }) => (
  <svg class={`icon icon-${name}`} viewBox="0 0 16 16" aria-hidden="true">
    <path d={PATHS[name]} />
  </svg>
);
