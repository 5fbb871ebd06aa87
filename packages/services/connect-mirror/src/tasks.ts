/** Loads the code that the connectors otherwise load when they first run. A simulation needs this, because loading takes real time. */
import './checkpoint/checkpoint-task.ts';
import './checkpoint/group-search.ts';
import './heartbeat-task.ts';
import './source/mirror-task.ts';
import './source/topic-sync.ts';
