using Akka.DistributedData;

namespace Akka.Consensus.Replication.Masters;

/// <summary>
/// The key of an entry in Akka.DistributedData. Only <c>akka.actor.serialize-messages</c> serializes it, and Akka's own serializer would
/// refuse it.
/// </summary>
internal sealed class MergedKey(string id) : Key<MergedValue>(id);
