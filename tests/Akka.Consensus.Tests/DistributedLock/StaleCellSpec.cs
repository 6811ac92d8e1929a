using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Consensus.DistributedLock;
using Xunit;

namespace Akka.Consensus.Tests.DistributedLock;

public sealed class StaleCellSpec
{
    [Fact]
    public async Task A_thread_that_still_has_the_cell_of_an_ended_actor_should_be_allowed_to_block()
    {
        var system = (ExtendedActorSystem)ActorSystem.Create("ended");
        var cell = ((LocalActorRef)system.Guardian).Cell;
        await system.Terminate();

        cell.UseThreadContext(() =>
        {
            Assert.Same(cell, InternalCurrentActorCellKeeper.Current);
            Assert.False(Blocking.IsOnActor);
        });
    }
}
