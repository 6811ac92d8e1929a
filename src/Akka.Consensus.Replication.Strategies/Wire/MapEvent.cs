namespace Akka.Consensus.Replication.Wire;

// With Akka's serialize-messages, a journal's acknowledgement is copied as JSON. The empty contract keeps the event's content out of it.
[System.Runtime.Serialization.DataContract]
internal sealed partial class MapEvent;
