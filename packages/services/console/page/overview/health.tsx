/** The health panel of the overview: it runs the health checks, and shows their verdict. */
import { useEffect, useState } from 'preact/hooks';
import type { CheckName, CheckResult } from '../../src/api/health.ts';
import { type Check, judgeCluster } from '../../src/core/health/verdict.ts';
import { urlOf } from '../shared/api.ts';
import { words } from '../shared/format.ts';
import { Icon } from '../shared/icon.tsx';
import { useLoaded } from '../shared/loaded.ts';
import { useCluster } from '../shared/session.ts';
import { Problems } from './problems.tsx';

/** Renders again every second, so that a result gets out of date even while its refresh hangs. */
function useNow(): number {
  const [, tick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => tick((last) => last + 1), 1000);
    return () => clearInterval(timer);
  }, []);
  return Date.now();
}

function useChecks(): Check[] {
  const { hasConnect, hasRegistry } = useCluster();
  const nowMs = useNow();
  const applies: Record<CheckName, boolean> = {
    brokers: true,
    quorum: true,
    partitions: true,
    disks: true,
    groups: true,
    transactions: true,
    connectors: hasConnect,
    registry: hasRegistry,
    visibility: true,
  };

  return (Object.keys(applies) as CheckName[])
    .filter((name) => applies[name])
    .map((name) => {
      // Calling a hook in a loop is safe here, because the list of checks never changes for a cluster.
      const { data, failure, loadedMs = nowMs } = useLoaded<CheckResult>(urlOf(['health', name]));
      return { name, result: data, failure, ageMs: nowMs - loadedMs };
    });
}

export function Health() {
  const { state, headline, causes, checks } = judgeCluster(useChecks());

  return (
    <section class={`card health ${state}`}>
      <h2 aria-live="polite">
        <Icon name={state} />
        {headline}
      </h2>
      <Problems causes={causes} />
      <ul class="checks" aria-label="Checks">
        {checks.map(({ name, state, text }) => (
          <li key={name}>
            <span>
              <Icon name={state} />
              {words(name)}
              <span class="visually-hidden">: {state}</span>
            </span>
            <small>{text}</small>
          </li>
        ))}
      </ul>
    </section>
  );
}
