/** The layout components that all views use. */
import type { ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import { words } from './format.ts';
import { currentRoute, linkTo } from './route.ts';

interface HeadingProps {
  readonly title: string;
  /** The title of the parent list, such as "Topics", which is shown as a link above the heading. */
  readonly parent?: string;
  /** The action buttons to show next to the heading. */
  readonly children?: ComponentChildren;
}

export function Heading({ title, parent, children }: HeadingProps) {
  useEffect(() => {
    document.title = `${title} · ${currentRoute().cluster} · Skarab`;
  }, [title]);
  return (
    <div class="heading">
      {parent && <a href={linkTo(currentRoute().path.slice(0, 1))}>{parent}</a>}
      <h1>{title}</h1>
      <div class="actions">{children}</div>
    </div>
  );
}

/**
 * A tab bar with the selected tab's content. The first tab has the path `base`, and each other tab appends its
 * lowercased name to it.
 */
export function Tabs({
  base,
  tabs,
}: {
  readonly base: readonly string[];
  readonly tabs: Record<string, ComponentChildren>;
}) {
  const names = Object.keys(tabs);
  const partOf = (name: string): string => name.toLowerCase().replaceAll(' ', '-');
  const chosen = names.find((name) => partOf(name) === currentRoute().path[base.length]) ?? names[0]!;

  return (
    <>
      <nav class="tabs" aria-label="Tabs">
        {names.map((name, index) => (
          <a
            key={name}
            href={linkTo(index === 0 ? base : [...base, partOf(name)])}
            aria-current={name === chosen && 'page'}
          >
            {name}
          </a>
        ))}
      </nav>
      <div key={chosen} class="stack">
        {tabs[chosen]}
      </div>
    </>
  );
}

/** A list of labelled values. Entries whose value is undefined are left out. */
export const Facts = ({ facts }: { readonly facts: Record<string, ComponentChildren> }) => (
  <dl class="facts">
    {Object.entries(facts)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
  </dl>
);

export type Tone = 'good' | 'warning' | 'critical' | 'neutral';

export const Badge = ({
  tone = 'neutral',
  children,
}: {
  readonly tone?: Tone;
  readonly children: ComponentChildren;
}) => <span class={`badge ${tone}`}>{children}</span>;

const TONES: readonly (readonly [RegExp, Tone])[] = [
  [/^running$/i, 'good'],
  [/^(failed|dead)$/i, 'critical'],
  // A stable group may well be stuck, so only its progress can be green.
  [/^(stable|empty|paused|stopped)$/i, 'neutral'],
];

/** A coloured badge for the state of a group, a connector or a task. */
export const State = ({ state }: { readonly state: string }) => (
  <Badge tone={TONES.find(([pattern]) => pattern.test(state))?.[1] ?? 'warning'}>{words(state)}</Badge>
);

/** A bar that is filled to `part` of `whole`. It is decorative, so the number must also be shown as text. */
export const Bar = ({ part, whole, tone }: { readonly part: number; readonly whole: number; readonly tone?: Tone }) => (
  <span class={`bar ${tone ?? ''}`}>
    <span style={{ width: `${whole > 0 ? Math.min(100, (100 * part) / whole) : 0}%` }} />
  </span>
);

/** A code block. Long lines wrap, so that no horizontal scrolling is needed. */
export const Code = ({ children }: { readonly children: ComponentChildren }) => <pre class="code">{children}</pre>;
