// Entry point of the worker thread that drain-worker.ts starts.
import { connect } from 'node:net';
import { parentPort } from 'node:worker_threads';
import { type DrainJob, drain } from './drain.js';

parentPort?.on('message', (job: DrainJob) => drain(job, globalThis, { connect }));
