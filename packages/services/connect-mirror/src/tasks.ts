/**
 * Eagerly imports the modules that the connectors otherwise load on first use. The simulator needs this, because a
 * dynamic import takes real time.
 */
import './checkpoint/checkpoint-task.ts';
import './checkpoint/group-discovery.ts';
import './heartbeat-task.ts';
import './source/mirror-task.ts';
import './source/topic-sync.ts';
