export { keptBytes, type Mailbox } from './mailbox.ts';
export { mailboxOfThread, Thread, type ThreadLoad } from './thread.ts';
