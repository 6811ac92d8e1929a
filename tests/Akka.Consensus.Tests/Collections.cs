using Xunit;

// Most of these tests spend their time waiting, for members to join or for a TTL to expire, so several run in parallel.
[assembly: CollectionBehavior(MaxParallelThreads = 10)]
