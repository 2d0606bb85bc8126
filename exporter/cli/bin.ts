#!/usr/bin/env node
import { tuneHeap } from '../heap.js';

// Loading the program would already enlarge the heap, and it would stay that large.
tuneHeap('memory');
const { runProgram } = await import('../program.js');
tuneHeap('speed');

process.exitCode = await runProgram();
