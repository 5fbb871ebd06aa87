import type { MetricsSample } from '../../src/api/health.ts';
import { urlOf } from '../shared/api.ts';
import { counted } from '../shared/format.ts';
import { Heading } from '../shared/layout.tsx';
import { useLoaded } from '../shared/loaded.ts';
import { linkTo } from '../shared/route.ts';
import { Empty, WhenLoaded } from '../shared/states.tsx';
import { Chart } from './chart.tsx';
import { Health } from './health.tsx';

export function Overview() {
  const metrics = useLoaded<MetricsSample>(urlOf(['activity']), 2000);
  const { data } = metrics;

  return (
    <>
      <Heading title="Overview">
        {data && (
          <span class="totals">
            <a href={linkTo(['topics'])}>{counted(data.topics, 'topic')}</a>
            <span>{counted(data.partitions, 'partition')}</span>
            <a href={linkTo(['groups'])}>{counted(data.groups, 'group')}</a>
          </span>
        )}
      </Heading>
      <Health />
      <WhenLoaded loaded={metrics}>
        {({ topics, samples }) =>
          topics === 0 ? (
            <Empty title="There are no topics yet.">
              Create a <a href={linkTo(['topics'])}>topic</a>, or run <code>skarab dev --all --demo</code> to see a
              small shop at work.
            </Empty>
          ) : (
            <div class="columns">
              <Chart
                title="Throughput"
                unit="records a second"
                colour="#14a38b"
                samples={samples}
                metric="recordsPerSecond"
              />
              <Chart title="Lag of all groups" unit="records behind" colour="#7c83f0" samples={samples} metric="lag" />
            </div>
          )
        }
      </WhenLoaded>
    </>
  );
}
