// Here, and not where it is used, so that the package is found in this folder's node_modules.
export { Cluster as Cluster5, Redis as Redis5 } from 'ioredis5';
