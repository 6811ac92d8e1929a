// Packages: Akka.Consensus.Hosting, Npgsql.EntityFrameworkCore.PostgreSQL
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Manual;

internal static partial class Samples
{
    public static void AddInvoiceHandler(IServiceCollection services, AkkaConfigurationBuilder akka, NpgsqlDataSource database)
    {
        // sample begin
        services.AddDbContext<ShopDb>(options => options.UseNpgsql(database));      // an NpgsqlDataSource

        akka.WithPostgresParticipant<InvoiceHandler>("invoices", database);
        // sample end
    }
}
